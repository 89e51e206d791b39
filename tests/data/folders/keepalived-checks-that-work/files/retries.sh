#!/bin/bash
n=0
for i in 1 2 3; do
    if [ -z "$(pidof nginx)" ]; then
        n=$((n + 1))
        continue
    fi
    n=0
    break
done
[ $n != 0 ] && exit 1
exit 0
