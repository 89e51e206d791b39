x-app: &app
  image: lab/application:1.0
  restart: always
  environment:
    APP_ENV: ${APP_ENV}
    PORT: 9000
  networks: [backend]

x-assets: &assets
  image: nginx:1.26.3
  restart: always
  volumes:
    - ./assets/default.conf:/etc/nginx/conf.d/default.conf:ro
  networks: [backend]

services:
  proxy:
    image: nginx:1.26.3
    restart: always
    ports:
      - "${HTTP_PORT}:80"
    volumes:
      - ./nginx/nginx.conf:/etc/nginx/nginx.conf:ro
      - ./nginx/conf.d:/etc/nginx/conf.d:ro
      - ./nginx/snippets:/etc/nginx/snippets:ro
      - cache:/var/cache/nginx
    depends_on:
      - app1
      - app2
      - assets1
      - assets2
    healthcheck:
      test: ["CMD", "curl", "-fsS", "http://localhost/healthz"]
      interval: 10s
      timeout: 5s
      retries: 3
    networks:
      - frontend
      - backend

  app1:
    <<: *app
  app2:
    <<: *app
  assets1:
    <<: *assets
  assets2:
    <<: *assets

networks:
  frontend:
  backend:

volumes:
  cache:
