#!/bin/bash
! pidof mysqldump
