FROM scratch
COPY --chown=65532 target/workers /workers
ENTRYPOINT ["/workers"]
