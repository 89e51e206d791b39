#!/bin/bash
code=$(curl -s -o /dev/null -w "%{http_code}" http://localhost/health)
case $code in
    200) exit 0 ;;
esac
exit 1
