# A Spring Boot application with the starter. Put it beside this file as app.jar, then:
#   docker build -t registry.example.org/boot-app:1 deploy/spring-boot
FROM eclipse-temurin:21-jre
COPY app.jar /app.jar
USER 10001:10001
# Without a shell: SIGTERM must reach Java.
CMD ["java", "-XX:MaxRAMPercentage=60", "-jar", "/app.jar"]
