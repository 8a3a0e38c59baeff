<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
         child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.quorate</groupId>
  <artifactId>quorate</artifactId>
  <!-- The version is set in .mvn/maven.config, where the BOM sees it too. -->
  <version>${revision}</version>
  <packaging>pom</packaging>

  <name>Quorate</name>
  <description>Replicated state machines with a choice of consensus: Raft, VSR, Paxos or an object store.</description>
  <url>https://quorate.io</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Quorate authors</name>
      <url>https://quorate.io</url>
    </developer>
  </developers>
  <scm
      child.scm.connection.inherit.append.path="false"
      child.scm.url.inherit.append.path="false">
    <connection>scm:git:https://quorate.io/quorate.git</connection>
    <url>https://quorate.io/quorate.git</url>
  </scm>

  <modules>
    <module>build/bom</module>
    <module>api</module>
    <module>core</module>
    <module>node</module>
    <module>testing/testkit</module>
    <module>testing/sim</module>
    <module>backend-raft</module>
    <module>backend-vsr</module>
    <module>backend-paxos</module>
    <module>backend-s3</module>
    <module>testing/s3-endpoint</module>
    <module>transport-grpc</module>
    <module>integrations/coordination</module>
    <module>integrations/kv</module>
    <module>integrations/micrometer</module>
    <module>integrations/opentelemetry</module>
    <module>storage/disk</module>
    <module>storage/rocksdb</module>
    <module>samples</module>
    <module>bench</module>
    <module>cli</module>
    <module>testing/integration</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- A fixed timestamp makes builds reproducible. -->
    <project.build.outputTimestamp>2025-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <root.dir>${maven.multiModuleProjectDirectory}</root.dir>
    <!-- Whether to skip the tar archive of the command-line distribution. -->
    <archive.skip>false</archive.skip>
    <!-- The built lab page, which the archive includes. -->
    <archive.lab>lab/page/target/web</archive.lab>
    <!-- The profile "fast" uses another directory, so that normal builds never reuse unchecked classes. -->
    <build.dir>${project.basedir}/target</build.dir>

    <!-- Library versions -->
    <!-- Version 1.54.4 needs an Agrona that is not available. -->
    <aeron.version>1.51.0</aeron.version>
    <agrona.version>2.4.1</agrona.version>
    <archunit.version>1.5.1</archunit.version>
    <assertj.version>3.27.7</assertj.version>
    <awssdk.version>2.61.10</awssdk.version>
    <bolt.version>1.6.12</bolt.version>
    <chartjs.version>4.6.4</chartjs.version>
    <commons-csv.version>1.14.1</commons-csv.version>
    <commons-io.version>2.22.0</commons-io.version>
    <commons-math.version>3.6.1</commons-math.version>
    <config.version>1.4.10</config.version>
    <errorprone.version>2.54.0</errorprone.version>
    <google-java-format.version>2.0.0</google-java-format.version>
    <grpc.version>1.86.0</grpc.version>
    <guava.version>33.8.0-jre</guava.version>
    <guice.version>7.0.0</guice.version>
    <h2.version>2.6.260</h2.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <!-- Jackson 3 decodes the samples' stored commands by other rules, and YCSB's HTrace needs 2. -->
    <jackson.version>2.23.1</jackson.version>
    <jacoco.version>0.8.16</jacoco.version>
    <japicmp.version>1.1.0</japicmp.version>
    <jctools.version>4.0.7</jctools.version>
    <jetcd.version>0.8.7</jetcd.version>
    <jmh.version>1.37</jmh.version>
    <jraft.version>1.4.1</jraft.version>
    <!-- Version 3 needs Jackson 3. -->
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <jspecify.version>1.0.1</jspecify.version>
    <junit.version>6.1.3</junit.version>
    <logback.version>1.6.10</logback.version>
    <micrometer.version>1.18.1</micrometer.version>
    <!-- The AWS SDK is built for Netty 4.1. -->
    <netty.version>4.1.142.Final</netty.version>
    <nullaway.version>0.14.4</nullaway.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <picocli.version>4.7.7</picocli.version>
    <protobuf.version>4.37.1</protobuf.version>
    <ratis-thirdparty.version>1.1.0</ratis-thirdparty.version>
    <!-- Version 3.3.1 lacks ratis-metrics-default. -->
    <ratis.version>3.3.0</ratis.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <slf4j.version>2.0.20</slf4j.version>
    <sqlite.version>3.55.0.0</sqlite.version>
    <teavm.version>0.16.0</teavm.version>
    <ycsb.version>0.17.0</ycsb.version>

    <!-- The oldest supported runtimes. The code generators use these versions, because generated
         code must not be newer than the runtime, which the application's framework often selects. -->
    <grpc.minimum.version>1.79.0</grpc.minimum.version>
    <protobuf.minimum.version>3.25.8</protobuf.minimum.version>

    <!-- Test settings: tags, logging and memory -->
    <test.groups/>
    <test.groups.excluded>full,slow,external</test.groups.excluded>
    <test.threads>2</test.threads>
    <!-- For the last modules of the build, which run their tests alone. -->
    <test.threads.alone>5</test.threads.alone>
    <test.heap>1g</test.heap>
    <!-- Most tests are too short to benefit from the C2 compiler. Those in the profile "slow" are
         the exception. -->
    <test.jit.level>1</test.jit.level>
    <quorate.test.log>OFF</quorate.test.log>
    <!-- Some modules test with another locale, to detect locale-dependent code. -->
    <test.language>-Duser.language=en</test.language>
    <!-- IgnoreUnrecognizedVMOptions covers the flags that need Linux. Without C2, the default code
         cache is only 48 MB, and each mutant loads all classes again. -->
    <test.jvm.args>-XX:+IgnoreUnrecognizedVMOptions --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED --add-opens=java.base/jdk.internal.misc=ALL-UNNAMED -Xshare:auto -XX:+UseSerialGC -XX:+UseTransparentHugePages -Xlog:pagesize=off -XX:ReservedCodeCacheSize=240m -XX:TieredStopAtLevel=${test.jit.level} -Xmx${test.heap} ${test.language}</test.jvm.args>

    <!-- Disabled lints. All other warnings are errors.
         processing: JUnit, Guice and JMH annotations have no processor that claims them.
         classfile: libraries carry annotations whose own classes are not on the path.
         serial: nothing here is serialised by Java; exceptions are serialisable by inheritance. -->
    <errorprone.tests>-XepDisableAllWarnings</errorprone.tests>
    <lint>all,-processing,-classfile,-serial</lint>
    <werror>-Werror</werror>
    <!-- Disabled Error Prone checks.
         ArrayRecordComponent: messages and entries carry bytes and are not compared by them.
         StringSplitter: String.split is fine where its limits are known.
         OperatorPrecedence: shifts and masks in codecs read better without more parentheses.
         EnumOrdinal: ordinals only index arrays; persisted numbers are explicit fields.
         InvalidBlockTag: it rejects the standard tag @hidden on types.
         NonApiType: TreeMap and ArrayDeque in private signatures show that order matters. -->
    <errorprone.off>-Xep:ArrayRecordComponent:OFF -Xep:StringSplitter:OFF -Xep:OperatorPrecedence:OFF -Xep:EnumOrdinal:OFF -Xep:InvalidBlockTag:OFF -Xep:NonApiType:OFF ${errorprone.off.module}</errorprone.off>
    <errorprone.off.module>-Xep:StringSplitter:OFF</errorprone.off.module>
    <!-- Tests often ignore a returned future and check the result elsewhere. -->
    <errorprone.off.tests>-Xep:FutureReturnValueIgnored:OFF -Xep:IntLongMath:OFF -Xep:AddressSelection:OFF</errorprone.off.tests>
    <!-- The profile "checks" replaces these options, which have no effect, with Error Prone. -->
    <javac.checks>-g</javac.checks>
    <javac.checks.tests>-g</javac.checks.tests>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-api</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-core</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-node</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-sim</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-testkit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-backend-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-backend-vsr</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-backend-paxos</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-backend-s3</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-s3-endpoint</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-transport-grpc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-storage-disk</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-storage-rocksdb</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-coordination</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-kv</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-metrics-micrometer</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-tracing-opentelemetry</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-samples</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-bench</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.quorate</groupId>
        <artifactId>quorate-cli</artifactId>
        <version>${project.version}</version>
      </dependency>

      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.grpc</groupId>
        <artifactId>grpc-bom</artifactId>
        <version>${grpc.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>software.amazon.awssdk</groupId>
        <artifactId>bom</artifactId>
        <version>${awssdk.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>

      <dependency>
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.inject</groupId>
        <artifactId>guice</artifactId>
        <version>${guice.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.protobuf</groupId>
        <artifactId>protobuf-java</artifactId>
        <version>${protobuf.version}</version>
      </dependency>
      <dependency>
        <groupId>com.h2database</groupId>
        <artifactId>h2</artifactId>
        <version>${h2.version}</version>
      </dependency>
      <dependency>
        <groupId>org.xerial</groupId>
        <artifactId>sqlite-jdbc</artifactId>
        <version>${sqlite.version}</version>
      </dependency>
      <dependency>
        <groupId>com.networknt</groupId>
        <artifactId>json-schema-validator</artifactId>
        <version>${json-schema-validator.version}</version>
        <exclusions>
          <!-- Only needed for YAML schemas; ours are JSON. -->
          <exclusion>
            <groupId>com.fasterxml.jackson.dataformat</groupId>
            <artifactId>jackson-dataformat-yaml</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>${archunit.version}</version>
      </dependency>
      <dependency>
        <groupId>com.typesafe</groupId>
        <artifactId>config</artifactId>
        <version>${config.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>${commons-io.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-csv</artifactId>
        <version>${commons-csv.version}</version>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-api</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-sdk-testing</artifactId>
        <version>${opentelemetry.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jctools</groupId>
        <artifactId>jctools-core</artifactId>
        <version>${jctools.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>org.openjdk.jmh</groupId>
        <artifactId>jmh-core</artifactId>
        <version>${jmh.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.webjars.npm</groupId>
        <artifactId>chart.js</artifactId>
        <version>${chartjs.version}</version>
        <exclusions>
          <!-- Already bundled in the file that we use. -->
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>

      <!-- Transitive dependencies, pinned because our libraries require different versions. -->
      <dependency>
        <groupId>com.google.guava</groupId>
        <artifactId>guava</artifactId>
        <version>${guava.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${errorprone.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <directory>${build.dir}</directory>
    <resources>
      <resource>
        <directory>src/main/resources</directory>
      </resource>
      <resource>
        <directory>${root.dir}</directory>
        <targetPath>META-INF</targetPath>
        <includes>
          <include>LICENSE</include>
        </includes>
      </resource>
    </resources>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <executions>
            <execution>
              <id>test-jar</id>
              <configuration>
                <!-- Maven resolves this jar even with -Dmaven.test.skip, so build an empty one. -->
                <skip>false</skip>
                <forceCreation>true</forceCreation>
              </configuration>
            </execution>
          </executions>
          <configuration>
            <archive>
              <manifestEntries>
                <Automatic-Module-Name>${module.name}</Automatic-Module-Name>
                <Implementation-Title>${project.artifactId}</Implementation-Title>
                <Implementation-Version>${project.version}</Implementation-Version>
              </manifestEntries>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-enforcer-plugin</artifactId>
          <version>3.8.0</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>exec-maven-plugin</artifactId>
          <version>3.8.1</version>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <fork>true</fork>
            <executable>${java.home}/bin/javac</executable>
            <parameters>true</parameters>
            <showWarnings>true</showWarnings>
            <annotationProcessorPaths>
              <path>
                <groupId>com.google.errorprone</groupId>
                <artifactId>error_prone_core</artifactId>
                <version>${errorprone.version}</version>
              </path>
              <path>
                <groupId>com.uber.nullaway</groupId>
                <artifactId>nullaway</artifactId>
                <version>${nullaway.version}</version>
              </path>
            </annotationProcessorPaths>
          </configuration>
          <executions>
            <execution>
              <id>default-compile</id>
              <configuration>
                <compilerArgs>
                  <arg>${werror}</arg>
                  <arg>-Xlint:${lint}</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>${javac.checks}</arg>
                  <arg>-J-XX:VMOptionsFile=${root.dir}/build/javac.options</arg>
                </compilerArgs>
              </configuration>
            </execution>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <!-- Like the main compilation, but without NullAway (tests pass null on purpose) and
                     the lint "try" (a resource may be opened only to be closed). Error Prone errors
                     still fail the build; -Pwarn lists its warnings. -->
                <compilerArgs>
                  <arg>${werror}</arg>
                  <arg>-Xlint:${lint},-try</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>${javac.checks.tests}</arg>
                  <arg>-J-XX:VMOptionsFile=${root.dir}/build/javac.options</arg>
                </compilerArgs>
              </configuration>
            </execution>
          </executions>
        </plugin>

        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <argLine>${test.jvm.args}</argLine>
            <groups>${test.groups}</groups>
            <excludedGroups>${test.groups.excluded}</excludedGroups>
            <trimStackTrace>false</trimStackTrace>
            <properties>
              <!-- Classes run concurrently, because many wait for processes, disks or timeouts. The
                   methods of a class run sequentially, unless the class overrides this. -->
              <configurationParameters>
                junit.jupiter.execution.parallel.enabled = true
                junit.jupiter.execution.parallel.mode.default = same_thread
                junit.jupiter.execution.parallel.mode.classes.default = concurrent
                junit.jupiter.execution.parallel.config.executor-service = worker_thread_pool
                junit.jupiter.execution.parallel.config.strategy = fixed
                junit.jupiter.execution.parallel.config.fixed.parallelism = ${test.threads}
                junit.jupiter.execution.parallel.config.fixed.max-pool-size = ${test.threads}
              </configurationParameters>
            </properties>
            <!-- Without credentials or a region, the AWS SDK would ask the instance metadata service. -->
            <environmentVariables>
              <AWS_EC2_METADATA_DISABLED>true</AWS_EC2_METADATA_DISABLED>
            </environmentVariables>
            <systemPropertyVariables>
              <logback.configurationFile>${root.dir}/build/logback-test.xml</logback.configurationFile>
              <quorate.test.log>${quorate.test.log}</quorate.test.log>
              <quorate.root>${root.dir}</quorate.root>
            </systemPropertyVariables>
          </configuration>
        </plugin>

        <plugin>
          <groupId>io.github.ascopes</groupId>
          <artifactId>protobuf-maven-plugin</artifactId>
          <version>5.1.14</version>
          <configuration>
            <protoc>${protobuf.minimum.version}</protoc>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <executions>
          <execution>
            <id>house</id>
            <phase>validate</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
                <requireJavaVersion>
                  <version>[${maven.compiler.release},)</version>
                  <message>Quorate needs JDK ${maven.compiler.release} or newer. Install one, and set JAVA_HOME.</message>
                </requireJavaVersion>
                <dependencyConvergence/>
                <requireUpperBoundDeps/>
                <banDuplicatePomDependencyVersions/>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Replaces the version placeholder in the POM that is installed. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <version>1.10.2</version>
        <executions>
          <execution>
            <phase>verify</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
            <configuration>
              <flattenMode>resolveCiFriendliesOnly</flattenMode>
              <updatePomFile>true</updatePomFile>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Run by build/format, for all modules at once. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <version>3.12.0</version>
        <inherited>false</inherited>
        <configuration>
          <java>
            <includes>
              <include>**/src/**/*.java</include>
            </includes>
            <excludes>
              <exclude>.cache/**</exclude>
            </excludes>
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
              <reorderImports>true</reorderImports>
              <reflowLongStrings>true</reflowLongStrings>
            </googleJavaFormat>
            <!-- The step licenseHeader would skip package-info.java. -->
            <replaceRegex>
              <name>licence header</name>
              <searchRegex>\A(?:// Copyright.*\n|\n)*(.)</searchRegex>
              <replacement>// Copyright the Quorate authors. SPDX-License-Identifier: Apache-2.0&#10;&#10;$1</replacement>
            </replaceRegex>
          </java>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- Generated code runs on protobuf-java 3 and 4 only if it is compiled against 3. This profile
         is never active in an installed POM, so applications still get the current version. -->
    <profile>
      <id>generated-protobuf</id>
      <activation>
        <file>
          <exists>${basedir}/src/main/protobuf</exists>
        </file>
      </activation>
      <properties>
        <protobuf.version>${protobuf.minimum.version}</protobuf.version>
      </properties>
    </profile>
    <!-- Attaches the source and Javadoc jars, for build/install and Maven Central. -->
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.5.0</version>
            <executions>
              <execution>
                <id>sources</id>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <!-- A module without API or SPI needs a Javadoc jar too. This page is its only content. -->
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>javadoc-page</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>copy-resources</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/reports/apidocs</outputDirectory>
                  <resources>
                    <resource>
                      <directory>${root.dir}/docs/using</directory>
                      <includes>
                        <include>packaging.md</include>
                      </includes>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <!-- Javadoc may be missing, but existing Javadoc must be valid. -->
              <doclint>all,-missing</doclint>
              <sourcepath>${project.basedir}/src/main/java:${project.build.directory}/generated-sources/protobuf</sourcepath>
              <!-- The packages that are marked API or SPI. PublishedArtifactsTest checks the list. -->
              <sourceFileIncludes>
                <sourceFileInclude>io/quorate/api/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/api/effect/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/api/error/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/api/statemachine/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/api/typed/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/api/watch/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/coordination/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/coordination/guice/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/core/entries/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/core/group/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/core/log/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/core/metrics/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/core/port/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/core/protocol/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/core/session/Nonce.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/micrometer/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/node/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/node/backup/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/node/config/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/node/effect/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/node/plugin/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/opentelemetry/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/paxos/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/paxos/guice/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/raft/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/raft/guice/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/rocksdb/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/s3/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/s3/aws/effect/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/s3/guice/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/samples/kv/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/check/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/clock/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/cluster/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/contract/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/disk/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/fault/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/machine/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/memory/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/mutant/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/net/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/objectstore/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/oracle/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/outside/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/rule/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/scenario/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/script/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/trace/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/workload/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/sim/world/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/vsr/*.java</sourceFileInclude>
                <sourceFileInclude>io/quorate/vsr/guice/*.java</sourceFileInclude>
              </sourceFileIncludes>
              <!-- The web fonts would add 4 MB to each jar. -->
              <additionalOptions>--no-fonts</additionalOptions>
              <additionalJOptions>
                <option>-J-XX:TieredStopAtLevel=1</option>
                <option>-J-XX:+UseSerialGC</option>
              </additionalJOptions>
              <!-- The Javadoc is not online, so links to other modules would be dead. -->
              <detectOfflineLinks>false</detectOfflineLinks>
              <notimestamp>true</notimestamp>
              <quiet>true</quiet>
            </configuration>
            <executions>
              <execution>
                <id>javadoc</id>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <!-- Builds the browser lab. It is optional because TeaVM compiles slowly. -->
    <profile>
      <id>lab</id>
      <modules>
        <module>lab/jdk-shims</module>
        <module>lab/page</module>
      </modules>
    </profile>
    <!-- Builds the standalone samples. In testing/integration, it also runs MinimumVersionsTest. -->
    <profile>
      <id>frameworks</id>
      <modules>
        <module>samples/spring-boot</module>
        <module>samples/teaching-raft</module>
        <module>build/sample-checks</module>
      </modules>
    </profile>

    <!-- Quick iteration: no lints or Enforcer; builds into target/fast. -->
    <profile>
      <id>fast</id>
      <properties>
        <build.dir>${project.basedir}/target/fast</build.dir>
        <enforcer.skip>true</enforcer.skip>
        <archive.skip>true</archive.skip>
        <archive.lab>lab/page/target/fast/web</archive.lab>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <groupId>org.apache.maven.plugins</groupId>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <annotationProcessorPaths combine.self="override"/>
              </configuration>
              <executions>
                <execution>
                  <id>default-compile</id>
                  <configuration>
                    <compilerArgs combine.self="override">
                      <arg>-Xlint:none</arg>
                      <arg>-J-XX:TieredStopAtLevel=1</arg>
                      <arg>-J-XX:+UseSerialGC</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <id>default-testCompile</id>
                  <configuration>
                    <compilerArgs combine.self="override">
                      <arg>-Xlint:none</arg>
                      <arg>-J-XX:TieredStopAtLevel=1</arg>
                      <arg>-J-XX:+UseSerialGC</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>
    <!-- Adds Error Prone and NullAway, as CI does. Use it with "clean", because Maven does not
         recompile classes that are up to date. -->
    <profile>
      <id>checks</id>
      <properties>
        <javac.checks>-Xplugin:ErrorProne ${errorprone.off} -XepDisableWarningsInGeneratedCode -XepExcludedPaths:.*/generated-(test-)?sources/.* -Xep:DefaultLocale:ERROR -Xep:NullAway:ERROR -XepOpt:NullAway:OnlyNullMarked=true -XepOpt:NullAway:JSpecifyMode=true -XepOpt:NullAway:TreatGeneratedAsUnannotated=true -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Spec,picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Mixin,picocli.CommandLine.ParentCommand</javac.checks>
        <javac.checks.tests>-Xplugin:ErrorProne ${errorprone.off} ${errorprone.off.tests} ${errorprone.tests} -XepExcludedPaths:.*/generated-(test-)?sources/.* -Xep:NullAway:OFF -XepOpt:NullAway:OnlyNullMarked=true</javac.checks.tests>
      </properties>
    </profile>
    <!-- Lists all warnings without failing. With -Werror, Error Prone stops at the first class
         that has one. Builds into target/warn. -->
    <profile>
      <id>warn</id>
      <properties>
        <build.dir>${project.basedir}/target/warn</build.dir>
        <werror>-g</werror>
        <errorprone.tests>-XepDisableWarningsInGeneratedCode</errorprone.tests>
      </properties>
    </profile>
    <!-- Adds mutants, long simulations and most end-to-end tests. It is also active with
         -Dtest, so that a named test is not skipped. -->
    <profile>
      <id>full</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <test.groups.excluded>slow,external</test.groups.excluded>
        <test.threads.alone>3</test.threads.alone>
      </properties>
    </profile>
    <!-- Runs only the slow tests: hours of simulation and kill -9 loops. -->
    <profile>
      <id>slow</id>
      <properties>
        <test.groups>slow</test.groups>
        <test.groups.excluded/>
        <test.jit.level>4</test.jit.level>
        <test.threads.alone>2</test.threads.alone>
      </properties>
    </profile>
  </profiles>
</project>
