FROM docker.io/library/eclipse-temurin:25-jre-noble
COPY --chown=65532 target/lib /app/lib
COPY --chown=65532 target/orders.jar /app/
ENTRYPOINT ["java", "-jar", "/app/orders.jar"]
