FROM docker.io/library/python:3.13-slim
COPY target/lib /app
COPY search.py /app/
ENTRYPOINT ["python3", "/app/search.py"]
CMD ["follow"]
