# The operator. kvnode/bin/images builds it from the jars that Maven has packaged.

# The tag names the distribution too: without it, it moves to newer ones, with other tools.
ARG BASE_IMAGE=eclipse-temurin:25-jre-noble

FROM $BASE_IMAGE AS program
WORKDIR /opt/kvorum
COPY target/lib lib/
COPY target/operator.jar ./
RUN chmod -R a+rX,go-w . # independent of the umask of the build

FROM $BASE_IMAGE

# A small heap with the serial collector, since the operator holds only a few hundred objects. Metaspace and code are the rest of its memory.
# A quarter of the container's limit is 64 MB by default. Both percentages are set, since the JVM uses the second one with little memory.
ENV JAVA_TOOL_OPTIONS="-XX:+UseSerialGC -XX:+UseCompactObjectHeaders -Xms8m -XX:MaxRAMPercentage=25 -XX:MinRAMPercentage=25 -XX:TieredStopAtLevel=1 -XX:MaxDirectMemorySize=16m -XX:ReservedCodeCacheSize=32m -Xss512k -XX:+ExitOnOutOfMemoryError"

COPY --from=program /opt/kvorum /opt/kvorum

# The operator's CA issues certificates with it.
RUN test -x "$JAVA_HOME/bin/keytool"

# The AOT cache works only with the Java runtime that created it. It has no machine code, which would crash on processors older than the builder's.
RUN java -Xmx256m -XX:AOTCacheOutput=/opt/kvorum/operator.aot -XX:+UnlockDiagnosticVMOptions -XX:-AOTRecordTraining -XX:-AOTReplayTraining \
      -XX:-AOTAdapterCaching -XX:-AOTStubCaching \
      -cp /opt/kvorum/operator.jar dev.kvorum.operator.StartupTraining \
 && test -s /opt/kvorum/operator.aot \
 && chmod a+r /opt/kvorum/operator.aot \
 && rm -rf /tmp/hsperfdata_* /opt/kvorum/operator.aot.config

# A user without an account in any image. The operator writes only to /tmp, so the root filesystem may be read-only.
USER 65532:65532
EXPOSE 8081
ENTRYPOINT ["java", "-XX:AOTCache=/opt/kvorum/operator.aot", "-jar", "/opt/kvorum/operator.jar"]
