# The chaos job. kvnode/bin/images builds it from the jars that Maven has packaged.

# The tag names the distribution too: without it, it moves to newer ones, with other tools.
ARG BASE_IMAGE=eclipse-temurin:25-jre-noble

FROM $BASE_IMAGE AS program
WORKDIR /opt/kvorum
COPY target/lib lib/
COPY target/chaos.jar ./
RUN chmod -R a+rX,go-w . # whatever the umask that it was built with

FROM $BASE_IMAGE

# Histories of ten minutes are judged in 768 MiB, three quarters of the pod's limit, which leaves 256 for the rest of the process.
ENV JAVA_TOOL_OPTIONS="-XX:+UseSerialGC -XX:+UseCompactObjectHeaders -XX:MaxRAMPercentage=75 -XX:+ExitOnOutOfMemoryError -Djdk.virtualThreadScheduler.parallelism=2"

COPY --from=program /opt/kvorum /opt/kvorum

# A user that no image has an account for. The report is all that is written, and it goes to a volume: the root may be read-only.
ENV KVORUM_CHAOS_REPORT=/report
USER 65532:65532
ENTRYPOINT ["java", "-jar", "/opt/kvorum/chaos.jar"]
