# Whoever links a library of ours links stampede::core, and so finds these headers.
set(base ${CMAKE_CURRENT_SOURCE_DIR}/include)
file(GLOB_RECURSE headers CONFIGURE_DEPENDS ${base}/*.h)
target_sources(stampede_core PUBLIC FILE_SET former_headers TYPE HEADERS BASE_DIRS ${base} FILES ${headers})
