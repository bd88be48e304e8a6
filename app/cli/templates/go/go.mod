module example.com/protocol_name

go 1.19

require stampede v0.0.0

// The module that came with the command.
replace stampede => "PACKAGE_FOLDER"
