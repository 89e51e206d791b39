<?php

echo "Change this text, and save the file.\n";
