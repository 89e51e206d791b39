services:
  edge:
    image: nginx:1.26
    restart: unless-stopped
    depends_on: [shop1, shop2, php]
    ports:
      - "80:80"
    volumes:
      - ./nginx/site.conf:/etc/nginx/conf.d/default.conf:ro
  php:
    image: php:8.3-fpm
    restart: unless-stopped
  shop1:
    image: nginx:1.26
    restart: unless-stopped
    volumes:
      - ./shop.conf:/etc/nginx/conf.d/default.conf:ro
  shop2:
    image: nginx:1.26
    restart: unless-stopped
    volumes:
      - ./shop.conf:/etc/nginx/conf.d/default.conf:ro
