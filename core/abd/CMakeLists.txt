stampede_library(abd PIC
  HEADERS abd.h
  SOURCES abd.cc client.cc replica.cc
  DEPENDS stampede::core)
