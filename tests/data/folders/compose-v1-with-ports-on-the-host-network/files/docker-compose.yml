mq:
  extends: {file: base.yml, service: broker}
  ports: ["5673:5672"]
