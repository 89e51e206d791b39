services:
  app:
    image: registry.example/app:2.1.0
    restart: always
    environment: { STORE: /srv/store }
    volumes:
      - cache:$HOME/.cache
      - store:${STORE}
      - $HOME/work:$HOME/work
      - logs:${LOGS}
volumes: { cache: {}, store: {}, logs: {} }
