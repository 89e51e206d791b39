FROM nginx:1.26.3
ARG EDITION
COPY nginx.conf /etc/nginx/nginx.conf
COPY index.html /srv/
RUN echo "$EDITION" >/srv/edition
