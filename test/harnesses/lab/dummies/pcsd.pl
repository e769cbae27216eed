# Answers on pcsd's socket as pcsd answers a stranger.
use IO::Socket::UNIX;
my $path = '/run/pcsd.socket';
unlink $path;
my $server = IO::Socket::UNIX->new(Local => $path, Listen => 5) or die $!;
IO::Socket::UNIX->new(Type => SOCK_DGRAM, Peer => $ENV{NOTIFY_SOCKET})->send('READY=1');
while (my $client = $server->accept) {
  while (<$client>) { last if /^\r?$/ }
  print $client "HTTP/1.1 401 Unauthorized\r\nContent-Length: 0\r\nConnection: close\r\n\r\n";
}
