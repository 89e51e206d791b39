#!/bin/bash
code=$(curl -s -o /dev/null -w "%{http_code}" http://192.168.10.100/)
[ "$code" = 200 ]
