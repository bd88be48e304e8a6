module binaries

go 1.19
