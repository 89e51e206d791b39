FROM python:3.13.1
COPY . /app
