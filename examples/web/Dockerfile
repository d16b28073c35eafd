FROM docker.io/library/node:26-slim
COPY --chown=65532 node_modules /app/node_modules
COPY --chown=65532 package.json server.ts /app/
ENV HOST=0.0.0.0
ENTRYPOINT ["node", "/app/server.ts"]
