// The functions of the C library that look up hosts, protocols and users. Binaries read the same
// answers from files below /etc.
#include <algorithm>
#include <arpa/inet.h>
#include <array>
#include <charconv>
#include <cstring>
#include <grp.h>
#include <netdb.h>
#include <pwd.h>
#include <strings.h>

#include "stampede/kernel/calls/call_table.h"
#include "stampede/kernel/net/socket.h"
#include "stampede/posix/internal/linked_process.h"

namespace stampede::posix::internal {
namespace {

std::optional<std::uint32_t> HostNamed(LinkedProcess& process, const char* name, int flags) {
  if (name == nullptr) return (flags & AI_PASSIVE) != 0 ? INADDR_ANY : INADDR_LOOPBACK;
  if (in_addr number{}; inet_aton(name, &number) != 0) return ntohl(number.s_addr);
  if ((flags & AI_NUMERICHOST) != 0) return std::nullopt;
  if (std::string_view(name) == "localhost") return INADDR_LOOPBACK;
  const auto node = NodeId::Parse(name);
  if (node.has_value() && !node->is_client() && node->index() < process.env().nodes())
    return HostOf(*node);
  process.env().Log("no node has the name {}", hosted::Bytes(name));
  return std::nullopt;
}

Result LookUp(LinkedProcess& process, const char* name, const char* service, const addrinfo* given,
              addrinfo** found) {
  const addrinfo hints = given != nullptr ? *given : addrinfo();
  const auto host = HostNamed(process, name, hints.ai_flags);
  if (!host.has_value() || (name == nullptr && service == nullptr)) return EAI_NONAME;
  // A node has no IPv6 address, but it knows the two special ones.
  const bool is_six = hints.ai_family == AF_INET6 && name == nullptr;
  if (hints.ai_family != AF_UNSPEC && hints.ai_family != AF_INET && !is_six) return EAI_ADDRFAMILY;
  Endpoint endpoint{*host, 0};
  if (const std::string_view digits = service == nullptr ? "" : service; !digits.empty()) {
    const auto [end, error] =
        std::from_chars(digits.data(), digits.data() + digits.size(), endpoint.port);
    if (error != std::errc() || *end != 0) return EAI_SERVICE;
  }
  struct Entry {
    addrinfo info;
    sockaddr_in address;
    sockaddr_in6 six;
    char name[NI_MAXHOST];
  };
  *found = nullptr;
  for (const int type : {SOCK_DGRAM, SOCK_STREAM}) {
    if (hints.ai_socktype != 0 && hints.ai_socktype != type) continue;
    auto* const entry = static_cast<Entry*>(process.arena().Allocate(sizeof(Entry)));
    if (entry == nullptr) return EAI_MEMORY;
    entry->address = SocketAddressOf(endpoint);
    entry->info = {hints.ai_flags,
                   AF_INET,
                   type,
                   type == SOCK_STREAM ? IPPROTO_TCP : IPPROTO_UDP,
                   sizeof(sockaddr_in),
                   reinterpret_cast<sockaddr*>(&entry->address),
                   nullptr,
                   *found};
    if (is_six) {
      entry->six = {AF_INET6, htons(endpoint.port), 0,
                    endpoint.is_loopback() ? in6addr_loopback : in6addr_any, 0};
      entry->info.ai_family = AF_INET6;
      entry->info.ai_addrlen = sizeof(entry->six);
      entry->info.ai_addr = reinterpret_cast<sockaddr*>(&entry->six);
    }
    if ((hints.ai_flags & AI_CANONNAME) != 0 && name != nullptr)
      entry->info.ai_canonname = std::strncpy(entry->name, name, sizeof(entry->name) - 1);
    *found = &entry->info;
  }
  return *found == nullptr ? EAI_SOCKTYPE : 0;
}
Result FreeFound(LinkedProcess& process, addrinfo* found) {
  while (found != nullptr) process.arena().Free(std::exchange(found, found->ai_next));
  return 0;
}
Result NameOfAddress(LinkedProcess&, const void* address, socklen_t size, char* host,
                     socklen_t host_size, char* service, socklen_t service_size) {
  Endpoint endpoint;
  if (SocketName(address, size).Read(endpoint) != 0) return EAI_FAMILY;
  const std::string text = endpoint.ToString();
  const auto put = [](const std::string& part, char* to, socklen_t room) {
    if (to != nullptr && part.size() < room) std::memcpy(to, part.c_str(), part.size() + 1);
    return to == nullptr || room == 0 || part.size() < room;
  };
  const std::size_t colon = text.find(':');
  return put(text.substr(0, colon), host, host_size) &&
                 put(text.substr(colon + 1), service, service_size)
             ? 0
             : EAI_OVERFLOW;
}

// The lines of /etc/protocols that matter here. A program must not change what it gets.
constexpr std::array<const char*, 1> kNoAliases = {nullptr};
Result FindProtocol(absl::FunctionRef<bool(const protoent&)> is_wanted) {
  const auto line = [](const char* name, int number) {
    return protoent{const_cast<char*>(name), const_cast<char**>(kNoAliases.data()), number};
  };
  static const std::array protocols = {line("ip", IPPROTO_IP), line("icmp", IPPROTO_ICMP),
                                       line("tcp", IPPROTO_TCP), line("udp", IPPROTO_UDP),
                                       line("ipv6", IPPROTO_IPV6)};
  const auto* const found = std::ranges::find_if(protocols, is_wanted);
  return found == protocols.end() ? 0 : AsResult(found);
}
Result ProtocolNamed(LinkedProcess&, const char* name) {
  return FindProtocol([name](const protoent& one) { return strcasecmp(one.p_name, name) == 0; });
}
Result ProtocolNumbered(LinkedProcess&, int number) {
  return FindProtocol([number](const protoent& one) { return one.p_proto == number; });
}

Result HostByName(LinkedProcess& process, const char* name) {
  struct Entry {
    hostent host;
    in_addr address;
    char* addresses[2];
    char name[NI_MAXHOST];
  };
  const auto host = HostNamed(process, name, 0);
  h_errno = host.has_value() ? 0 : HOST_NOT_FOUND;
  auto* const entry = static_cast<Entry*>(host ? process.Allocate(sizeof(Entry)) : nullptr);
  if (entry == nullptr) return 0;
  entry->address = {htonl(*host)};
  entry->addresses[0] = reinterpret_cast<char*>(&entry->address);
  entry->host = {std::strncpy(entry->name, name, sizeof(entry->name) - 1), &entry->addresses[1],
                 AF_INET, sizeof(in_addr), entry->addresses};
  return AsResult(&entry->host);
}
Result HostInFamily(LinkedProcess& process, const char* name, int family) {
  h_errno = HOST_NOT_FOUND;
  return family == AF_INET ? HostByName(process, name) : 0;
}

// There is one user besides root, with a group of the same name. `key` is a name or a number.
template <class Entry, class Key>
Result FindAccount(LinkedProcess&, Key key) {
  static const auto account = [](const char* text, uid_t number) {
    char* const name = const_cast<char*>(text);
    if constexpr (std::is_same_v<Entry, passwd>) {
      return passwd{name,
                    const_cast<char*>("x"),
                    number,
                    number,
                    name,
                    const_cast<char*>("/"),
                    const_cast<char*>("/bin/sh")};
    } else {
      return group{name, const_cast<char*>("x"), number, const_cast<char**>(kNoAliases.data())};
    }
  };
  static const Entry root = account("root", 0);
  static const Entry own = account("user", Process::kUser);
  if constexpr (std::is_pointer_v<Key>) {
    return AsResult(std::strcmp(key, "root") == 0   ? &root
                    : std::strcmp(key, "user") == 0 ? &own
                                                    : nullptr);
  } else {
    return AsResult(key == 0 ? &root : key == Process::kUser ? &own : nullptr);
  }
}
template <class Entry, class Key>
Result CopyAccount(LinkedProcess& process, Key key, Entry* copy, char*, std::size_t,
                   Entry** found) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr)
  const auto* const entry = reinterpret_cast<const Entry*>(FindAccount<Entry>(process, key));
  *found = entry == nullptr ? nullptr : &(*copy = *entry);
  return 0;
}

}  // namespace

void AddLookupCalls(CallTable& table) {
  using enum Call;
  table.Add<LookUp, Fails::kNever>(k_getaddrinfo);
  table.Add<ProtocolNamed>(k_getprotobyname);
  table.Add<ProtocolNumbered>(k_getprotobynumber);
  table.Add<FreeFound>(k_freeaddrinfo);
  table.Add<NameOfAddress, Fails::kNever>(k_getnameinfo);
  table.Add<HostByName>(k_gethostbyname);
  table.Add<HostInFamily>(k_gethostbyname2);
  table.Add<FindAccount<passwd, const char*>>(k_getpwnam);
  table.Add<FindAccount<passwd, uid_t>>(k_getpwuid);
  table.Add<FindAccount<group, const char*>>(k_getgrnam);
  table.Add<FindAccount<group, gid_t>>(k_getgrgid);
  table.Add<CopyAccount<passwd, const char*>>(k_getpwnam_r);
  table.Add<CopyAccount<passwd, uid_t>>(k_getpwuid_r);
  table.Add<CopyAccount<group, const char*>>(k_getgrnam_r);
  table.Add<CopyAccount<group, gid_t>>(k_getgrgid_r);
}

}  // namespace stampede::posix::internal
