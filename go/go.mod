module stampede

go 1.19
