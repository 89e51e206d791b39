FROM nginx:1.28
COPY site.conf /etc/nginx/conf.d/default.conf
RUN echo "upstream workers { server php:9000; }" > /etc/nginx/conf.d/workers.conf
