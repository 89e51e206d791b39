x-consul: &consul {image: "hashicorp/consul:1.21.1", restart: always}
services:
  flag:
    <<: *consul
    command: agent -server -bootstrap-expect=1 -retry_join=key
  shell:
    <<: *consul
    command: sh -c "sleep 1; exec consul agent -data-dir=/tmp -sever"
  key:
    <<: *consul
    command: agent -server -bootstrap-expect=1
    environment: {CONSUL_LOCAL_CONFIG: '{"log_levle": "info"}'}
  type:
    <<: *consul
    command: agent -server -bootstrap-expect=1
    environment: {CONSUL_LOCAL_CONFIG: '{"recursors": "10.0.0.2"}'}
  json:
    <<: *consul
    command: agent -server -bootstrap-expect=1
    environment: {CONSUL_LOCAL_CONFIG: '{ui: true}'}
  host:
    <<: *consul
    command: agent -server -bootstrap-expect=1 -bind=host
  extra:
    <<: *consul
    command: agent -server -bootstrap-expect=1 -ui true
  both:
    <<: *consul
    command: agent -server -bootstrap -bootstrap-expect=3
  client:
    <<: *consul
    command: agent -bootstrap-expect=3
  data:
    <<: *consul
    command: consul agent -server -bootstrap
  dev:
    <<: *consul
    environment: {CONSUL_LOCAL_CONFIG: '{"server": true, "bootstrap_expect": 3}'}
  interface:
    <<: *consul
    command: agent -server -bootstrap-expect=1
    environment: [CONSUL_BIND_INTERFACE=ens3]
