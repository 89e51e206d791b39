#!/bin/bash
ps -ef | grep nginx | grep -v grep
