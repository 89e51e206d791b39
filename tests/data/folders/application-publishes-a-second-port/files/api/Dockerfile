FROM registry.example/api:2.1.0
EXPOSE 8200
