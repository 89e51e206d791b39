FROM alpine:3.21.3
COPY run.sh /
