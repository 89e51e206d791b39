cp a0.conf a3.conf
