services:
  mq:
    build: mq
