#!/bin/bash
ps aux | grep -q '[n]ginx'
