resources: ['http://127.0.0.1:36317/shop.git//base?ref=ff155152fff19598eeecd6553c01b80e44154dfc']
