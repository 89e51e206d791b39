services:
  web:
    image: nginx:1.28
    volumes:
      - ./nginx.conf.template:/etc/nginx/templates/default.conf.template
      - ./uwsgi_params:/etc/nginx/uwsgi_params
