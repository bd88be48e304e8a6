// Go wants a dot in the name, and no server has this one. Projects name its folder with `replace`,
// under this name or as plain stampede.
module stampede.invalid/stampede

go 1.19
