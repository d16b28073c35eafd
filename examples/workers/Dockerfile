FROM scratch
COPY target/workers /workers
ENTRYPOINT ["/workers"]
