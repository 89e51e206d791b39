services:
  mq1:
    build: ./mq1
    hostname: mq1
    restart: always
  mq2:
    build: ./mq2
    hostname: mq2
    restart: always
  mq3:
    build: ./mq3
    hostname: mq3
    restart: always
