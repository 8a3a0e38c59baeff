// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.samples.guice;

import static com.google.inject.name.Names.named;
import static io.quorate.samples.guice.Fixtures.APP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.inject.CreationException;
import com.google.inject.Guice;
import com.google.inject.Module;
import com.google.inject.util.Modules;
import io.quorate.core.port.Backend;
import io.quorate.node.ConfigBuilder;
import io.quorate.node.QuorateConfig;
import io.quorate.node.QuorateModule;
import io.quorate.node.QuorateNode;
import io.quorate.raft.guice.RaftModule;
import io.quorate.vsr.VsrConfig;
import io.quorate.vsr.backend.VsrBackend;
import io.quorate.vsr.guice.VsrModule;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests how backend modules interact with the configuration. No replica is started. */
class BackendModuleTest {
  private final ConfigBuilder settings =
      QuorateConfig.builder().set("group", "shop").member("n1", "127.0.0.1:7101");

  private Module replica() {
    return QuorateModule.builder(settings, "n1").stateMachine(Shop.class).build();
  }

  private static QuorateConfig configOf(Module... modules) {
    return Guice.createInjector(APP, Modules.combine(modules))
        .getInstance(QuorateNode.class)
        .config();
  }

  private static void assertRefused(String message, Module... modules) {
    assertThatThrownBy(() -> configOf(modules))
        .isInstanceOf(CreationException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aModuleGivesTheSameConfigurationAsTheSetting() {
    settings.set("raft.lease-reads", true);
    QuorateConfig selected = configOf(replica(), new RaftModule(), new RaftModule());

    QuorateConfig configured = settings.set("backend", "raft").node("n1");
    assertThat(selected.agreement()).isEqualTo(configured.agreement());
    assertThat(selected.effective()).isEqualTo(configured.effective());
    assertThat(configOf(replica(), new RaftModule()).backend()).isEqualTo("raft");
  }

  @Test
  void aFileMayLeaveTheBackendToAModule(@TempDir Path directory) throws IOException {
    Path file = directory.resolve("shop.conf");
    Files.writeString(file, "quorate { group = shop, members { n1 = \"127.0.0.1:7101\" } }");
    Module replica = QuorateModule.builder(file, "n1").stateMachine(Shop.class).build();

    assertThat(configOf(replica, new VsrModule()).backend()).isEqualTo("vsr");
  }

  @Test
  void oneBackendModuleCanOverrideAnother() {
    Module test = Modules.override(replica(), new RaftModule()).with(new VsrModule());

    assertThat(configOf(test).backend()).isEqualTo("vsr");
  }

  @Test
  void aMissingOrAmbiguousBackendIsRefused() {
    assertRefused("quorate.backend is missing", replica());
    assertRefused("bound multiple times", replica(), new RaftModule(), new VsrModule());
  }

  @Test
  void theSettingsOfTheSelectedBackendAreChecked() {
    settings.set("raft.pre-vot", true);

    assertRefused("did you mean quorate.raft.pre-vote?", replica(), new RaftModule());
  }

  @Test
  void aConfigurationThatNamesAnotherBackendIsRefused() {
    settings.set("backend", "vsr");
    Module loaded = QuorateModule.builder(settings.node("n1")).stateMachine(Shop.class).build();

    assertRefused("quorate.backend is vsr for group shop", replica(), new RaftModule());
    assertRefused("quorate.backend is vsr for group shop", loaded, new RaftModule());
  }

  @Test
  void aModuleWithoutItsGroupIsRefused() {
    settings.set("backend", "raft");

    assertRefused("has no effect", replica(), new VsrModule().annotatedWith(named("typo")));
  }

  @Test
  void anOverrideCannotReplaceTheProtocol() {
    settings.set("backend", "raft");
    Module vsr =
        binder -> binder.bind(Backend.class).toInstance(new VsrBackend(VsrConfig.defaults()));

    assertRefused("Backend is bound to vsr", Modules.override(replica()).with(vsr));
  }
}
