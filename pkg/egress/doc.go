// Package egress restricts the addresses that triggers may connect to.
//
// A trigger's author chooses the address and sees the result. Addresses that only Dashpot's
// pod can reach, such as loopback and cloud metadata services, are denied by default.
//
// Dialer checks each resolved IP address just before it connects. This covers DNS rebinding,
// redirects, and addresses announced by Redis sentinels and cluster nodes.
package egress
