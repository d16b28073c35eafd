FROM docker.io/library/python:3.15-slim
COPY --chown=65532 target/lib /app
COPY --chown=65532 search.py /app/
ENTRYPOINT ["python3", "/app/search.py"]
CMD ["follow"]
