# Not a stampede_library: those are installed.
add_library(stateright_searches STATIC searches.cc)
set_target_properties(stateright_searches PROPERTIES CXX_EXTENSIONS OFF)
target_link_libraries(stateright_searches PUBLIC stampede::explore PRIVATE stampede_build_flags)

stampede_executable(stateright_compare SOURCES compare.cc DEPENDS stateright_searches)
stampede_test(stateright_states_test LONG SOURCES states_test.cc DEPENDS stateright_searches)
