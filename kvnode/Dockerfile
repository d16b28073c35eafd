# The node and its command line client. kvnode/bin/images builds it from the jars that Maven has packaged.

# The tag names the distribution too: without it, it moves to newer ones, with other tools.
ARG BASE_IMAGE=eclipse-temurin:25-jre-noble

FROM $BASE_IMAGE AS program
WORKDIR /opt/kvorum
# Without the jars that have something for every platform, but for what of them is needed (.dockerignore).
COPY target/lib/*.jar target/image/lib/*.jar lib/
COPY target/kvnode.jar target/jvm.options src/main/image/kv ./
COPY target/lib/librocksdbjni-linux*.so target/image/image-tools.jar /tmp/
# RocksDB's library for the processor that this is for, without what only debuggers read. And all may be read by the node's user,
# whatever the umask that it was built with.
RUN case $(uname -m) in aarch64) processor=-aarch64 ;; *) processor=64 ;; esac \
 && mv "/tmp/librocksdbjni-linux$processor.so" lib/ \
 && java -cp /tmp/image-tools.jar dev.kvorum.kvnode.image.NativeLibraryStripper "lib/librocksdbjni-linux$processor.so" \
 && chmod -R a+rX,go-w .

FROM $BASE_IMAGE

# "No space left on device" has to come in the words that the node knows.
ENV LC_ALL=C.UTF-8
# Else the allocator keeps what RocksDB's threads have freed, for each of them.
ENV MALLOC_ARENA_MAX=2

WORKDIR /opt/kvorum
COPY --from=program /opt/kvorum ./

# The cache of what a start loads fits only the very runtime that it is made by. It has the compiler's profiles, but no
# machine code, which would be for the builder's processor.
RUN mkdir /tmp/training \
 && java -XX:AOTCacheOutput=/opt/kvorum/kvnode.aot \
      @jvm.options -Djava.library.path=/opt/kvorum/lib -Xmx256m -cp /opt/kvorum/kvnode.jar \
      dev.kvorum.kvnode.StartupTraining /tmp/training \
 && test -s kvnode.aot \
 && rm -rf /tmp/training /tmp/hsperfdata_* kvnode.aot.config \
 && chmod a+r kvnode.aot \
 && ln -s /opt/kvorum/kv /usr/local/bin/kv

# kvorum.yaml is read from here, where there is one.
WORKDIR /etc/kvorum
ENV KVORUM_HOST=0.0.0.0 KVORUM_DATA=/data/kvorum
# For 'kubectl exec POD -- kv status'.
ENV KVORUM_ADMIN=http://127.0.0.1:9080 KVORUM_ENDPOINTS=http://127.0.0.1:8080
USER 65532:65532
EXPOSE 8080 9080 7080
ENTRYPOINT ["kv"]
CMD ["serve"]
