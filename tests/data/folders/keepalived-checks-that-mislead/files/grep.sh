#!/bin/bash
ps aux | grep nginx
