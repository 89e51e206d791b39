#!/bin/bash
[ $(ps -C nginx | wc -l) -eq 0 ] && exit 1
exit 0
