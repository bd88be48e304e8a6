module nodes

go 1.19

require stampede v0.0.0

replace stampede => ../../../go
