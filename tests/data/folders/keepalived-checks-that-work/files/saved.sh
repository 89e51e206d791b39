#!/bin/bash
killall -0 nginx
status=$?
logger checked
exit $status
