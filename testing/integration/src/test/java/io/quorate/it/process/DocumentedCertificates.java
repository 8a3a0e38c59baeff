// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0

package io.quorate.it.process;

import io.quorate.it.docs.DocumentationFiles;
import io.quorate.sim.local.TestProcess;
import java.nio.file.Path;

/** Creates the certificate that all replicas share, with the commands of the manual. */
final class DocumentedCertificates {
  private DocumentedCertificates() {}

  /** Creates and returns the subdirectory {@code tls}. */
  static Path createIn(Path directory) {
    String script = DocumentationFiles.codeBlock("docs/operating/security.md", "mkdir -p tls");
    TestProcess.command("sh", "-ec", "cd \"$0\"; " + script, directory.toString()).run();
    return directory.resolve("tls");
  }
}
