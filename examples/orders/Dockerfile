FROM docker.io/library/eclipse-temurin:25-jre-noble
COPY target/lib /app/lib
COPY target/orders.jar /app/
ENTRYPOINT ["java", "-jar", "/app/orders.jar"]
