#include "stampede/protocols/shipped.h"

#include "stampede/protocols/abd_driver.h"
#include "stampede/protocols/raft_driver.h"
#include "stampede/protocols/vsr_driver.h"

namespace stampede {

ProtocolRegistry ShippedProtocols() {
  ProtocolRegistry protocols;
  protocols.Add(NewProtocolDriver<Vsr>());
  protocols.Add(NewProtocolDriver<Abd>());
  protocols.Add(NewProtocolDriver<Raft>());
  return protocols;
}

Explorers ShippedExplorers() {
  Explorers explorers;
  explorers.push_back(NewExplorer<Vsr>());
  explorers.push_back(NewExplorer<Abd>());
  explorers.push_back(NewExplorer<Raft>());
  return explorers;
}

}  // namespace stampede
