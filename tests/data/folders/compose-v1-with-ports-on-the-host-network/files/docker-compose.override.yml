mq:
  net: host
