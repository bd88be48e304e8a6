# The node of `stampede new --library`. Its Rust crate is in rust/.
stampede_library(hosted_library
  HEADERS answers.h api.h applies_once.h define_main.h library_node.h redirects.h replicated_map.h
  SOURCES api.cc library_node.cc redirects.cc replicated_map.cc
  DEPENDS stampede::hosted absl::strings)
