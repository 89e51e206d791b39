#!/bin/bash
n=$(ps -ef | grep nginx | wc -l)
[ "$n" -ge 2 ]
