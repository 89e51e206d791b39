#!/bin/bash
pidof nginx
echo checked
exit $?
