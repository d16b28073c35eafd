<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <groupId>dev.kvorum</groupId>
  <artifactId>kvorum</artifactId>
  <version>0.8.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Kvorum</name>
  <description>A replicated key-value store whose home is Kubernetes</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
    </license>
  </licenses>

  <modules>
    <module>clients/java</module>
    <module>chaos</module>
    <module>kvnode/raft</module>
    <module>kvnode/engine</module>
    <module>kvnode/core</module>
    <module>kvnode/http</module>
    <module>kvnode/cli</module>
    <module>kvnode/s3</module>
    <module>kvnode</module>
    <module>operator</module>
    <module>bench/java</module>
    <module>examples/orders</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- The names of local variables are a megabyte in the image and in each node's memory. -->
    <maven.compiler.debuglevel>lines,source</maven.compiler.debuglevel>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <helidon.version>4.5.8</helidon.version>
    <rocksdb.version>11.14.0</rocksdb.version>
    <lmdbjava.version>0.10.0</lmdbjava.version>
    <leveldb.version>1.2</leveldb.version>
    <prometheus.version>0.16.0</prometheus.version>
    <opentelemetry.version>1.69.1</opentelemetry.version>
    <jackson.version>2.23.1</jackson.version>
    <aws.version>2.61.10</aws.version>
    <lit-html.version>3.3.2</lit-html.version>
    <picocli.version>4.7.7</picocli.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <ycsb.version>0.17.0</ycsb.version>
    <!-- The operator framework brings this Fabric8; no other fits it. -->
    <operator-framework.version>5.5.0</operator-framework.version>
    <fabric8.version>7.8.0</fabric8.version>
    <shedlock.version>7.13.0</shedlock.version>
    <slf4j.version>2.0.20</slf4j.version>
    <junit.version>5.14.5</junit.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <!-- Spotless fails with 1.37, and version 2 formats a quarter of the files differently. -->
    <google-java-format.version>1.36.1</google-java-format.version>
    <error-prone.version>2.54.0</error-prone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <jspecify.version>1.0.1</jspecify.version>
    <!-- The JDK that Maven looks for if it runs on an older one. The linters run in it. -->
    <jdk.versions>[25,26)</jdk.versions>
    <!-- All warnings are errors. -->
    <maven.compiler.failOnWarning>true</maven.compiler.failOnWarning>
    <!-- "path" is off because the linters have target/test-classes on their class path, which a module without tests lacks. -->
    <lint>-Xlint:all,-serial,-processing,-requires-automatic,-classfile,-path</lint>
    <!-- Rules of Error Prone that don't fit this code:
         keys, values and log entries are byte arrays, also in records and constants;
         records and threads' states are compared by identity where the same object is meant;
         enums index arrays, and have fields of libraries' types;
         one thread writes each volatile counter, and Thread.yield is used on purpose;
         metrics are doubles;
         SortedSet, TreeMap and Map for an IdentityHashMap are the types that say what is needed;
         every JVM since 18 has UTF-8 as its default, and split is used knowing that it drops empty ends;
         main methods print an exception themselves, to choose their exit code;
         format strings would need a library of annotations;
         the others ask for another style, or for speed where there is no need. -->
    <error-prone.off>-Xep:ArrayRecordComponent:OFF -Xep:MutablePublicArray:OFF -Xep:ReferenceEquality:OFF -Xep:EnumOrdinal:OFF -Xep:ImmutableEnumChecker:OFF -Xep:NonAtomicVolatileUpdate:OFF -Xep:ThreadPriorityCheck:OFF -Xep:LongDoubleConversion:OFF -Xep:JdkObsolete:OFF -Xep:NonApiType:OFF -Xep:IdentityHashMapUsage:OFF -Xep:DefaultCharset:OFF -Xep:StringSplitter:OFF -Xep:AnnotateFormatMethod:OFF -Xep:MissingSummary:OFF -Xep:OperatorPrecedence:OFF -Xep:BoxingComparator:OFF -Xep:InlineFormatString:OFF -Xep:CatchAndPrintStackTrace:OFF -Xep:MixedMutabilityReturnType:OFF</error-prone.off>
    <!-- Picocli sets fields and reads them by reflection. -->
    <error-prone.options>-XepOpt:Unused:exemptNames=help,asked,versionAsked</error-prone.options>
    <!-- Tests also connect to literal addresses, keep lambdas in constants, call each other, take the next two of something, and print the local time. -->
    <error-prone.tests.off>-Xep:DistinctVarargsChecker:OFF -Xep:AddressSelection:OFF -Xep:UnnecessaryLambda:OFF -Xep:JUnitMethodInvoked:OFF -Xep:JavaTimeDefaultTimeZone:OFF -Xep:ByteBufferBackingArray:OFF -Xep:StringConcatToTextBlock:OFF -Xep:LongFloatConversion:OFF -Xep:BadImport:OFF -Xep:AvoidCommonTypeNames:OFF -Xep:TypeParameterUnusedInFormals:OFF</error-prone.tests.off>
    <!-- Picocli sets its fields by reflection. Any field of the CRD may be missing, as in the classes of the Kubernetes client.
         The few users of an AtomicReference that may be empty check for null themselves. -->
    <nullaway>-Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=dev.kvorum -XepOpt:NullAway:UnannotatedSubPackages=dev.kvorum.operator.api -XepOpt:NullAway:ExcludedFieldAnnotations=picocli.CommandLine.Option,picocli.CommandLine.Parameters,picocli.CommandLine.Mixin,picocli.CommandLine.ArgGroup,picocli.CommandLine.ParentCommand,picocli.CommandLine.Spec -XepOpt:NullAway:IgnoreLibraryModelsFor=java.util.concurrent.atomic.AtomicReference.get</nullaway>
    <!-- docs/internals/writing-tests.md explains the tags. -->
    <test.groups>smoke | !(process | browser | gate | slow | soak | e2e)</test.groups>
    <!-- A test that -Dtest= names is in one module, and the modules that are built before it lack it. -->
    <surefire.failIfNoSpecifiedTests>false</surefire.failIfNoSpecifiedTests>
    <!-- JVMs that share a module's test classes out among them. -->
    <test.forks>2</test.forks>
    <!-- Options of the tests' JVM, after those that all of them need. -->
    <test.argLine/>
    <!-- Most tests run for a moment only: the second compiler would cost more than it gains. -->
    <test.jit>-XX:TieredStopAtLevel=1</test.jit>
    <test.process.seconds>3600</test.process.seconds>
    <!-- Where tests find RocksDB's native library. -->
    <test.libraries>${project.basedir}/../engine/target/lib</test.libraries>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.helidon</groupId>
        <artifactId>helidon-bom</artifactId>
        <version>${helidon.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <!-- Maven can't fetch the parent POM of this artifact in the version of the others. -->
        <groupId>io.helidon.common.concurrency</groupId>
        <artifactId>helidon-common-concurrency-limits</artifactId>
        <version>4.5.5</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.fabric8</groupId>
        <artifactId>kubernetes-client-bom</artifactId>
        <version>${fabric8.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.javaoperatorsdk</groupId>
        <artifactId>operator-framework-core</artifactId>
        <version>${operator-framework.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-jdk14</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.rocksdb</groupId>
        <artifactId>rocksdbjni</artifactId>
        <version>${rocksdb.version}</version>
      </dependency>
      <dependency>
        <groupId>org.lmdbjava</groupId>
        <artifactId>lmdbjava</artifactId>
        <version>${lmdbjava.version}</version>
      </dependency>
      <dependency>
        <groupId>io.github.pcmind</groupId>
        <artifactId>leveldb</artifactId>
        <version>${leveldb.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>simpleclient</artifactId>
        <version>${prometheus.version}</version>
        <exclusions>
          <exclusion>
            <!-- It would find OpenTelemetry, load it in every node, and ask it for a span at each count. -->
            <groupId>io.prometheus</groupId>
            <artifactId>simpleclient_tracer_otel</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>simpleclient_common</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>simpleclient_hotspot</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>io.opentelemetry</groupId>
        <artifactId>opentelemetry-bom</artifactId>
        <version>${opentelemetry.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>${picocli.version}</version>
      </dependency>
      <dependency>
        <groupId>org.testcontainers</groupId>
        <artifactId>testcontainers-k3s</artifactId>
        <version>${testcontainers.version}</version>
      </dependency>
      <dependency>
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <!-- Fabric8's mock server asks for an older one, which lacks classes that bcpkix needs. -->
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <groupId>org.hdrhistogram</groupId>
        <artifactId>HdrHistogram</artifactId>
        <version>${hdrhistogram.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <!-- Annotations for the compiler: nothing reads them when it runs. -->
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <version>${jspecify.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <proc>none</proc>
            <!-- The -J options count if Maven runs on an older JDK and starts javac as a process; .mvn/jvm.config has the same for Maven's own
                 JVM. Error Prone needs these packages of the compiler. The second JIT compiler and a collector with threads would double
                 the processor time; NeverActAsServerClassMachine chooses the serial collector unless MAVEN_OPTS names another. -->
            <compilerArgs>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
              <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
              <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
              <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseSerialGC</arg>
              <arg>-XDcompilePolicy=simple</arg>
              <arg>--should-stop=ifError=FLOW</arg>
            </compilerArgs>
            <showWarnings>true</showWarnings>
          </configuration>
          <executions>
            <execution>
              <id>default-compile</id>
              <configuration>
                <failOnWarning>false</failOnWarning>
              </configuration>
            </execution>
            <execution>
              <id>default-testCompile</id>
              <configuration>
                <failOnWarning>false</failOnWarning>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- One collector thread for each JVM, and less inlining: short test runs spend less time in the compilers. -->
            <argLine>-Xmx2g -XX:+UseSerialGC -XX:InlineSmallCode=1000 -XX:FreqInlineSize=120 ${test.jit} -Djava.library.path=${test.libraries} --enable-native-access=ALL-UNNAMED --add-opens java.base/java.nio=ALL-UNNAMED --add-opens java.base/sun.nio.ch=ALL-UNNAMED --add-opens java.base/java.lang=ALL-UNNAMED -Djdk.trackAllThreads=false ${test.argLine}</argLine>
            <groups>${test.groups}</groups>
            <forkCount>${test.forks}</forkCount>
            <!-- A test that hangs in native code ends no other way. -->
            <forkedProcessTimeoutInSeconds>${test.process.seconds}</forkedProcessTimeoutInSeconds>
            <trimStackTrace>false</trimStackTrace>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <executions>
            <execution>
              <!-- Fixtures for the tests of higher modules. Those ask for them in a profile, as -Dmaven.test.skip builds none. -->
              <goals>
                <goal>test-jar</goal>
              </goals>
              <configuration>
                <includes>
                  <include>dev/**</include>
                </includes>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <executions>
            <execution>
              <!-- RocksDB's native libraries, for a module that gives this a phase. -->
              <id>native</id>
              <phase>none</phase>
              <goals>
                <goal>unpack</goal>
              </goals>
              <configuration>
                <artifactItems>
                  <artifactItem>
                    <groupId>org.rocksdb</groupId>
                    <artifactId>rocksdbjni</artifactId>
                  </artifactItem>
                </artifactItems>
                <includes>librocksdbjni-linux64.so,librocksdbjni-linux-aarch64.so,librocksdbjni-osx-*.jnilib</includes>
                <outputDirectory>${project.build.directory}/lib</outputDirectory>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <!-- The SBOM of a release. Only .ci/release calls it. -->
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <configuration>
            <projectType>application</projectType>
            <outputFormat>json</outputFormat>
            <!-- Annotations for the compiler. The libraries for S3 are listed with their own module. -->
            <includeProvidedScope>false</includeProvidedScope>
            <skipAttach>true</skipAttach>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <inherited>false</inherited>
        <executions>
          <execution>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                </requireMavenVersion>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- It isn't marked as thread-safe, but it looks for JDKs in this module, before any other begins. .mvn/jvm.config silences the warning. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>${jdk.versions}</version>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- The formatter parses with the JVM that Maven runs on, and by classes of its compiler that each release changes. -->
      <id>format</id>
      <activation>
        <jdk>[25,26)</jdk>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <version>3.12.0</version>
            <configuration>
              <java>
                <googleJavaFormat>
                  <version>${google-java-format.version}</version>
                </googleJavaFormat>
              </java>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- javac's warnings, Error Prone and NullAway. They take three times as long as the compiler, so they get a compilation of their
           own, which the gate runs. They use the compiler's own classes, and so need JDK 25. -->
      <id>lint</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <annotationProcessorPaths>
                <path>
                  <groupId>com.google.errorprone</groupId>
                  <artifactId>error_prone_core</artifactId>
                  <version>${error-prone.version}</version>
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
                <!-- Unlike "compile", this goal leaves the module's artifact alone. -->
                <id>lint-main</id>
                <phase>verify</phase>
                <goals>
                  <goal>testCompile</goal>
                </goals>
                <configuration>
                  <compileSourceRoots>${project.build.sourceDirectory}</compileSourceRoots>
                  <outputDirectory>${project.build.directory}/lint/main</outputDirectory>
                  <proc>full</proc>
                  <compilerArgs combine.children="append">
                    <arg>${lint}</arg>
                    <arg>-Xplugin:ErrorProne ${error-prone.off} ${error-prone.options} ${nullaway}</arg>
                  </compilerArgs>
                </configuration>
              </execution>
              <execution>
                <id>lint-test</id>
                <phase>verify</phase>
                <goals>
                  <goal>testCompile</goal>
                </goals>
                <configuration>
                  <compileSourceRoots>${project.build.testSourceDirectory}</compileSourceRoots>
                  <outputDirectory>${project.build.directory}/lint/test</outputDirectory>
                  <proc>full</proc>
                  <compilerArgs combine.children="append">
                    <!-- Tests hold resources for their scope alone, and may use what is deprecated or restricted. -->
                    <arg>${lint},-try,-deprecation,-restricted</arg>
                    <arg>-Xplugin:ErrorProne ${error-prone.off} ${error-prone.options} ${error-prone.tests.off} -Xep:NullAway:OFF</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- A newer javac or javadoc has new warnings. -->
      <id>newer-jdk</id>
      <activation>
        <jdk>[26,)</jdk>
      </activation>
      <properties>
        <jdk.versions>[25,)</jdk.versions>
        <maven.compiler.failOnWarning>false</maven.compiler.failOnWarning>
      </properties>
    </profile>
    <profile>
      <!-- Adds the long unit tests and the short tests with processes. It is active with -Dtest=, so that such a test runs when it is named. -->
      <id>gate</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <test.groups>!(browser | slow | soak | e2e)</test.groups>
      </properties>
    </profile>
    <profile>
      <!-- The console in Chromium, by .ci/browser. -->
      <id>browser</id>
      <properties>
        <test.groups>browser</test.groups>
        <!-- The other modules then start no JVM to look for the tag. -->
        <test>dev.kvorum.kvnode.console.*Test</test>
        <test.forks>1</test.forks>
      </properties>
    </profile>
    <profile>
      <id>slow</id>
      <properties>
        <test.groups>slow</test.groups>
        <test.forks>1</test.forks>
        <test.jit/>
      </properties>
    </profile>
    <profile>
      <!-- Simulated clusters for as long as -Dsim.minutes= says, by .ci/soak. -->
      <id>soak</id>
      <properties>
        <test.groups>soak</test.groups>
        <test.forks>1</test.forks>
        <test.jit/>
        <test.process.seconds>0</test.process.seconds>
      </properties>
    </profile>
    <profile>
      <!-- On the Kubernetes that KUBECONFIG names, by .ci/e2e. A suite is a tag: -De2e.suites="scale | roll". -->
      <id>e2e</id>
      <properties>
        <e2e.suites>e2e</e2e.suites>
        <!-- An order that doesn't depend on the file system: tests hand clusters on to each other. -->
        <surefire.runOrder>alphabetical</surefire.runOrder>
        <test.groups>e2e &amp; (${e2e.suites})</test.groups>
        <test.forks>1</test.forks>
        <test.process.seconds>0</test.process.seconds>
      </properties>
    </profile>
  </profiles>
</project>
